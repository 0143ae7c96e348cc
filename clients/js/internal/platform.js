/** What differs between runtimes, and between the ES module and the CommonJS build of this package. */

/** A variable, so that bundlers for browsers and workers do not look for the module. */
const NODE_CRYPTO = "node:crypto";

/** Web Crypto. Node 18 has no global for it. */
export async function webCrypto() {
  if (globalThis.crypto?.subtle !== undefined || !globalThis.process?.versions?.node) {
    return globalThis.crypto;
  }
  return (await import(/* webpackIgnore: true */ /* @vite-ignore */ NODE_CRYPTO)).webcrypto;
}

/**
 * Makes `instanceof` accept the instances of every loaded copy of a class: a program may both `import` and `require`
 * this package. Subclasses keep the ordinary check.
 */
export function brandClass(type, name) {
  const brand = Symbol.for(`pylota.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(value) {
      return this === type
        ? value?.[brand] === true
        : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}
