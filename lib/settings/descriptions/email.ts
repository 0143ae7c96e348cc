/** The settings of e-mail alerts. */
import type { Group } from "./description.ts";

export const EMAIL = {
  heading: "E-mail alerts",
  settings: {
    PM_SMTP_URL: {
      about:
        "The SMTP server that sends [e-mail alerts](../guides/email-alerts.md) about failing endpoints. " +
        "In production it needs `PM_PUBLIC_URL` for the links.",
      values: "`smtp://user:password@host:587` for STARTTLS, or `smtps://user:password@host:465`",
      unset: "no e-mail is sent, and no address can be added",
    },
    PM_SMTP_FROM: {
      about: "The sender of e-mail alerts. Without a name, that of the portal's branding is used.",
      values: "an address, or a name and an address, such as `Acme <alerts@example.com>`",
      unset: "the user of `PM_SMTP_URL` if it is an address, else `webhooks@` and the console's host name",
    },
  },
} as const satisfies Group;
