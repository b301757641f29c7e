#!/bin/sh
# Names its program by a path that is right only in its own directory.
exec python3 echo.py
