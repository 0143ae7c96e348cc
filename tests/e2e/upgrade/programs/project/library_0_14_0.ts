import "./library_0_13_0.ts";
