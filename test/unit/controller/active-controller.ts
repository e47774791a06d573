import { type ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { ControllerFixture } from './controller-fixture.ts'
import { FakeRaft } from './fake-raft.ts'

/** Creates an active controller whose appends are committed immediately. */
export function activeController(
  properties: Readonly<Record<string, string>> = {},
): ControllerFixture<FakeRaft> {
  const fixture = new ControllerFixture(new FakeRaft(), properties)
  fixture.raft.autoCommit = true
  fixture.raft.elect()
  return fixture
}

export async function codeOf(pending: Promise<unknown>): Promise<ErrorCode | undefined> {
  try {
    await pending
    return undefined
  } catch (error) {
    if (error instanceof KafkaError) return error.code
    throw error
  }
}
