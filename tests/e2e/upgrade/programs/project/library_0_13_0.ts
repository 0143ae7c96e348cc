import "./library_0_12_0.ts";
