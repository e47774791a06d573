// A minimal vitest and jest API on top of node:test. The projects in examples/ use the real
// runners.
import assert from 'node:assert/strict'
import { after, afterEach as afterEachTest, before, beforeEach, test } from 'node:test'

const expect = (actual: unknown) => ({
  toBe: (expected: unknown) => assert.equal(actual, expected),
  toEqual: (expected: unknown) => assert.deepEqual(actual, expected),
})

type Context = { readonly task: { readonly result?: { readonly state: string } } }
const afterEach = (hook: (context: Context) => unknown) => afterEachTest(() => hook({ task: {} }))
// node:test has no timeout by default.
const vi = { setConfig: (_: object) => {} }
const jest = { setTimeout: (_: number) => {} }

export { after as afterAll, afterEach, before as beforeAll, beforeEach, expect, jest, test, vi }
