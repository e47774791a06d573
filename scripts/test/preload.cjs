// Runs before a test process loads tap.
const asyncHooks = require('node:async_hooks')
const Module = require('node:module')

// Child processes and worker threads must not inherit the runner's options.
process.execArgv = []

// tap follows every promise to attribute uncaught errors to a test, which costs more than most
// tests do. load-files.ts reports these errors instead.
const unusedHook = { enable: () => unusedHook, disable: () => unusedHook }
asyncHooks.createHook = () => unusedHook
Module.syncBuiltinESMExports()
