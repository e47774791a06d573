import type { Brokers } from '../fixture/fixture.ts'
import { connectJest } from './jest.ts'
import { connectNodeTest } from './node-test.ts'
import { connectVitest } from './vitest.ts'

/**
 * Returns the function that each runner's entry point calls with its runner's modules.
 * @param onStart called with each broker that has started
 */
export const runners = (onStart: (brokers: Brokers) => void) => ({
  jest: connectJest.bind(undefined, onStart),
  nodeTest: connectNodeTest.bind(undefined, onStart),
  vitest: connectVitest.bind(undefined, onStart),
})
