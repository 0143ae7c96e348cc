export class VerificationError extends Error {
  name = "VerificationError";
  /**
   * @param {string} code
   * @param {string} reason what is in the way
   */
  constructor(code, reason) {
    super(`Cannot verify the webhook: ${reason}`);
    this.code = code;
  }
}
