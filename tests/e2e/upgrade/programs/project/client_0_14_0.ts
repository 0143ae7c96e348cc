import "./client_0_13_0.ts";
