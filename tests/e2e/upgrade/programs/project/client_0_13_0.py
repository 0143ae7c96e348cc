import client_0_12_0

__all__ = ["client_0_12_0"]
