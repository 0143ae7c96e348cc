/** The folders of `actors/delivery`, from the inside out. Each imports only from those before it. */
export const DELIVERY_LAYERS: [name: string, files: RegExp][] = [
  ["actors/delivery", /^actors\/delivery\//],
];
