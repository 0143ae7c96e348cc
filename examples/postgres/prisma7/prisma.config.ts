import process from "node:process";
import { defineConfig } from "prisma/config";

export default defineConfig({ datasource: { url: process.env.DATABASE_URL } });
