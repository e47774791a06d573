import { createContext, runInContext } from 'node:vm'
import { t } from '#tap'
import { findSandboxContext } from '../../../../src/env/process/sandbox-context.ts'

t.test('this Node version reveals the context of a global object', async (t) => {
  const context = createContext()
  const global = runInContext('globalThis', context)
  const names = Object.getOwnPropertyNames(global)
  t.equal(runInContext('globalThis', findSandboxContext(global)!), global)
  t.strictSame(Object.getOwnPropertyNames(global), names)
})

t.test('other objects have no context', async (t) => {
  t.equal(findSandboxContext({}), undefined)
  t.equal(findSandboxContext(Object.freeze({})), undefined)
})
