/** The line with which code asks for numbers as JavaScript prints them: `10` for `10.0`. No number loses its value. */
export const PLAIN_NUMBERS = '"use plain numbers";';

export const hasPlainNumbers = (code: string): boolean => code.trimStart().startsWith(PLAIN_NUMBERS);

export const withoutDirective = (code: string): string =>
  hasPlainNumbers(code) ? code.replace(PLAIN_NUMBERS, "") : code;
