import "./client_0_12_0.ts";
