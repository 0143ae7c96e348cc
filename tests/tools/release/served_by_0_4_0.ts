/** The hashes that npm and pip recorded from a running release 0.4.0, with `PM_CONSOLE_HOST=hooks.example.com`. */
export const SERVED_BY_0_4_0 = {
  "/client.tgz":
    "sha512-cZf3rf6DvEaFFEcTH4nw4IfHNc/vxloeJpI0DYQcj0uU7m2CHuoisF4lP2GG348Z8BEk8xVTSiV+344/lMICHA==",
  "/cli.tgz":
    "sha512-WFDJv8gX5OrwJkpV2NeBWIFKGAai0wVaaH0GkE438uB4KF6a0kzt24A0JlIudDeUYIBkex321hMhmWWxYjdANQ==",
  "/pylota-0.4.0-py3-none-any.whl": "sha256:cb77c6a919ecff3b729569fac324cf09b0c79e34c51dff8d163868588aa28820",
};
