#!/bin/sh
# Names its program by a path that is right only in its own folder.
exec python3 echo.py
