import process from "node:process";

export default {
  dialect: "postgresql",
  schema: "./schema.js",
  // Without this filter, drizzle-kit 1.0 offers to delete the outbox's schema.
  schemaFilter: ["public"],
  dbCredentials: { url: process.env.DATABASE_URL },
};
