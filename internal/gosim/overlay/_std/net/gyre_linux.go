package net

const gyreReusePort = 15 // SO_REUSEPORT
