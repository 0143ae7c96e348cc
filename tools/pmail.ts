/** The former path of the command in a clone, which units and scripts may name. */
import "./command.ts";
