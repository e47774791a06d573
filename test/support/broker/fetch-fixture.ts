import { fetch } from '../../../src/broker/api/fetch.ts'
import type { Handler } from '../../../src/network/handler.ts'
import { batchSize } from '../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../src/protocol/records/builder.ts'
import { recordsOf } from '../../../src/protocol/records/record.ts'
import type { Teardown } from '../teardown.ts'
import { type Body, DataPlane } from './data-plane-fixture.ts'

/** The Fetch version of the tests. */
export const VERSION = 17

export function batchOf(...values: string[]): Buffer {
  return buildBatch({ records: values.map((value) => ({ value: Buffer.from(value) })) })
}

export function valuesIn(records: Buffer): string[] {
  const values: string[] = []
  for (let at = 0; records.length - at >= 61; at += batchSize(records, at)) {
    if (records.length - at < batchSize(records, at)) break
    for (const { value } of recordsOf(records, at)) values.push(String(value))
  }
  return values
}

export interface FetchTarget {
  readonly topicId: string
  readonly partition?: number
  readonly fetchOffset?: number
  readonly [field: string]: unknown
}

export function bodyOf(requested: readonly FetchTarget[], more: object = {}): object {
  return {
    maxWaitMs: 0,
    minBytes: 1,
    sessionId: 0,
    sessionEpoch: -1,
    topics: requested.map(({ topicId, ...each }) => ({
      topicId,
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000, ...each }],
    })),
    forgottenTopicsData: [],
    ...more,
  }
}

export interface Fixture {
  readonly plane: DataPlane
  readonly handler: Handler
  sendFetch(requested: readonly FetchTarget[], more?: object, version?: number): Promise<Body>
}

export async function createFixture(
  t: Teardown,
  properties: Readonly<Record<string, string>> = {},
): Promise<Fixture> {
  const plane = await DataPlane.start(t, properties)
  const handler = fetch(plane)
  return {
    plane,
    handler,
    sendFetch: async (requested, more, version = VERSION) =>
      (await plane.request(handler, version, bodyOf(requested, more))) as Body,
  }
}

/** Returns `[index, error, values]` for each partition of a response. */
export function summary(response: Body): unknown[] {
  return response.responses.flatMap((topic: Body) =>
    topic.partitions.map((each: Body) => [
      each.partitionIndex,
      each.errorCode,
      valuesIn(each.records),
    ]),
  )
}
