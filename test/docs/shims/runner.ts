// A minimal `vitest` and `samsa/vitest` on top of node:test. test/packaging/runners uses the real runners.
import assert from 'node:assert/strict'
import { subscribe } from 'node:diagnostics_channel'
import runner, { before, test } from 'node:test'
import { connectNodeTest } from '../../../src/tools/library/runners/node-test.ts'
import type * as Api from '../../../src/tools/library/runners/use-broker.ts'

const expect = (actual: unknown) => ({
  toMatchObject: (expected: readonly object[]) => {
    assert.partialDeepStrictEqual(actual, expected)
    assert.equal((actual as unknown[]).length, expected.length)
  },
})

export const { useBroker } = connectNodeTest(
  () => {},
  runner as never,
  subscribe as never,
) as typeof Api

export { before as beforeAll, expect, test }
