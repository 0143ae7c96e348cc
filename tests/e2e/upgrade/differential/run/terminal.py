"""`terminal.py PROGRAM ARGUMENTS...` becomes the program, with pseudo-terminals as its standard streams.

Standard error has a terminal of its own, so the two streams stay apart. A child process copies between the terminals
and the original streams. The program keeps this process's id, so it gets the signals and gives the exit code.
"""

import os
import select
import sys
import termios

END_OF_INPUT = b"\x04"


def open_terminal():
    outer, inner = os.openpty()
    modes = termios.tcgetattr(inner)
    modes[1] &= ~termios.OPOST
    modes[3] &= ~termios.ECHO
    termios.tcsetattr(inner, termios.TCSANOW, modes)
    return outer, inner


def copy(console, errors):
    targets = {0: console, console: 1, errors: 2}
    while console in targets or errors in targets:
        for source in select.select(list(targets), [], [])[0]:
            try:
                data = os.read(source, 65536)
            except OSError:  # the program has closed its terminal
                data = b""
            target = targets[source] if data else targets.pop(source)
            data = data or (END_OF_INPUT if source == 0 else b"")
            while data:
                data = data[os.write(target, data) :]


(console, console_inner), (errors, errors_inner) = open_terminal(), open_terminal()
if os.fork() == 0:
    os.close(console_inner)
    os.close(errors_inner)
    copy(console, errors)
else:
    for stream, terminal in enumerate([console_inner, console_inner, errors_inner]):
        os.dup2(terminal, stream)
    os.execvp(sys.argv[1], sys.argv[1:])
