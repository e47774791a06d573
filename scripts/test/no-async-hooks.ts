// tap follows every promise to attribute uncaught errors to a test, which costs more than most tests do.
// load-files.ts imports this before tap, and reports these errors instead.
import asyncHooks, { type AsyncHook } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'

const unusedHook: AsyncHook = { enable: () => unusedHook, disable: () => unusedHook }
asyncHooks.createHook = () => unusedHook
syncBuiltinESMExports()
