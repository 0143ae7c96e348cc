// The ORM's commands of `npx prisma`, without the rest of the package `prisma`.
import { runOrmBin } from "@prisma/orm-toolchain/cli";

await runOrmBin();
