#!/bin/sh
# samsa configures itself at startup. This placeholder exists for scripts that call it.
