import { type ErrorCode, KafkaError } from '../../../src/protocol/errors.js'
import { FakeRaft } from './fake-raft.js'
import { World } from './world.js'

/** Leads, with everything committed at once. */
export function leading(properties: Readonly<Record<string, string>> = {}): World<FakeRaft> {
  const world = new World(new FakeRaft(), properties)
  world.raft.commitsAtOnce = true
  world.raft.elect()
  return world
}

export async function codeOf(asked: Promise<unknown>): Promise<ErrorCode | undefined> {
  try {
    await asked
    return undefined
  } catch (error) {
    if (error instanceof KafkaError) return error.code
    throw error
  }
}
