/** The components that pages are made of. */
export * from "./badges.tsx";
export * from "./cards.tsx";
export * from "./code.tsx";
export * from "./forms.tsx";
export * from "./icon.tsx";
export * from "./navigation.tsx";
export * from "./times.tsx";
