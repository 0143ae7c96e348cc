/** The thresholds of a full disk and of a used quota. */

/** With less than this part of the disk free, a tenant that stores more than is left may add nothing. */
export const DISK_LOW_SHARE = 0.1;
/** From here on people are warned: with so much of the disk free, or so much of a quota used. `ops/alerts.yml` says the same. */
export const DISK_WARNING_SHARE = 2 * DISK_LOW_SHARE;
export const QUOTA_WARNING_SHARE = 0.8;
