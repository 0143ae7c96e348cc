import { checkClient } from "./conformance.ts";
import { db } from "./shop.ts";

const run = (sql: string) => db.$executeRawUnsafe(sql), extended = db.$extends({});
await checkClient(db, (work) => db.$transaction((tx) => work(tx)), run);
await checkClient(extended, (work) => extended.$transaction((tx) => work(tx)), run);
await db.$disconnect();
