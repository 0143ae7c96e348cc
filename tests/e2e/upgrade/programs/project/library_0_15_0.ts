import "./library_0_14_0.ts";
