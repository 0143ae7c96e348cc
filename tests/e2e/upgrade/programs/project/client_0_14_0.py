import client_0_13_0

__all__ = ["client_0_13_0"]
