package net

import "syscall"

const gyreReusePort = syscall.SO_REUSEPORT
