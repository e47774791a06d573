// Stands for vitest and jest in snippets: node:test under their names, and the little of `expect` that
// these use. The projects in examples/ run with vitest and jest themselves.
import assert from 'node:assert/strict'
import { after, afterEach as afterEachTest, before, beforeEach, test } from 'node:test'

const expect = (seen: unknown) => ({
  toBe: (wanted: unknown) => assert.equal(seen, wanted),
  toEqual: (wanted: unknown) => assert.deepEqual(seen, wanted),
})

type Context = { readonly task: { readonly result?: { readonly state: string } } }
const afterEach = (hook: (context: Context) => unknown) => afterEachTest(() => hook({ task: {} }))
// node:test has no timeout by default.
const vi = { setConfig: (_: object) => {} }
const jest = { setTimeout: (_: number) => {} }

export { after as afterAll, afterEach, before as beforeAll, beforeEach, expect, jest, test, vi }
