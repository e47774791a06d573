import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import { CLOSE_CONNECTION } from '../../../../src/network/handler.ts'
import type { Exchange, Proceed } from '../../../../src/network/interceptor.ts'
import { ApiKey, apiName } from '../../../../src/protocol/api-keys.ts'
import { errorName, type KafkaError } from '../../../../src/protocol/errors.ts'
import {
  Disturber,
  type DisturberOptions,
} from '../../../../src/tools/explore/disturbances/disturber.ts'
import { isAtRequest, parsePlan } from '../../../../src/tools/explore/planning/plan.ts'

/** A request to send, or the ms by which to advance the clock. */
type Action = 'Produce' | 'Fetch' | 'OffsetCommit' | 'Heartbeat' | 'JoinGroup' | number

/** Runs actions on one connection under a plan, and returns the events in order. */
async function run(id: string, actions: readonly Action[]): Promise<string> {
  const events: string[] = []
  const record = (event: string) => () => events.push(event)
  const timers: { dueMs: number; resolve: () => void }[] = []
  const counts = new Map<string, number>()
  const numberOf = (api: string) => counts.get(api) ?? 0
  const stepOf = ({ context }: Exchange) => {
    const api = apiName(context.apiKey)!
    counts.set(api, numberOf(api) + 1)
    return { api, numbers: new Map([['', [numberOf(api), numberOf(api)]]]) }
  }
  let nowMs = 0
  const disturber = new Disturber({
    disturbances: parsePlan(id).filter(isAtRequest),
    isTarget: () => true,
    clock: {
      nowMs: () => nowMs,
      fire() {},
      during: (end: unknown) => end,
      wait: (ms: number) =>
        new Promise<void>((resolve) => timers.push({ dueMs: nowMs + ms, resolve })),
    },
    traffic: {
      requested: (each: Exchange) =>
        /Fetch|Heartbeat/.test(apiName(each.context.apiKey)!) ? undefined : stepOf(each),
      responded() {},
      fetched: stepOf,
      applied: (step: object) => Object.assign(step, { problem: '' }),
      restartNumbers: () => counts.clear(),
      numberOf,
    },
    members: {
      add() {},
      evictReplaced: ({ context }: Exchange) =>
        context.apiKey === ApiKey.JoinGroup && events.push('evict replaced'),
      rebalance: record('rebalance'),
      evictAll: record('evict'),
    },
    held: {
      during: (_: Exchange, proceed: Proceed) => proceed(),
      withhold: () => record('release'),
    },
    knownHangs: { observe() {} },
    service: {
      kill: record('kill'),
      terminate: (ms: number) => {
        events.push('SIGTERM')
        return new Promise<void>((resolve) => timers.push({ dueMs: nowMs + ms, resolve }))
      },
    },
    leadership: {
      stoppedNode: id.startsWith('stop') ? 1 : undefined,
      move: async (role: string) => events.push(`move ${role}`),
      stop: async (role: string) => events.push(`stop ${role}`),
    },
    onProgress: ({ api }: { api: string }) => events.push(`apply ${api}`),
  } as unknown as DisturberOptions)
  const peer = { closeListeners: new Set() }
  const send = async (api: Exclude<Action, number>) => {
    const exchange = {
      nodeId: 1,
      context: { apiKey: ApiKey[api], peer },
      request: { topicData: [] },
      handler: { refuse: (_: unknown, { code }: KafkaError) => ({ result: errorName(code) }) },
    } as unknown as Exchange
    const response = await disturber.intercept(exchange, () => ({ result: 'ok', responses: [] }))
    const result =
      response === CLOSE_CONNECTION ? 'closed' : (response as { result: string }).result
    events.push(`${api} ${result}`)
  }
  for (const action of actions) {
    if (typeof action === 'number') {
      nowMs += action
      events.push(`+${action}`)
      for (const { dueMs, resolve } of timers) if (dueMs <= nowMs) resolve()
    } else void send(action)
    await setImmediate()
  }
  return events.join(', ')
}

const CASES: readonly (readonly [id: string, actions: readonly Action[], events: string])[] = [
  [
    'kill-before:Produce::2',
    ['Produce', 'Produce', 'Fetch'],
    'apply Produce, Produce ok, kill, Produce closed, Fetch closed',
  ],
  ['kill-before:Produce::1:50ms', ['Produce', 49, 1], '+49, +1, kill, Produce closed'],
  [
    'kill-before:Produce::1:50ms',
    ['Produce', 'OffsetCommit'],
    'apply OffsetCommit, kill, OffsetCommit ok, Produce closed',
  ],
  [
    'kill-after:OffsetCommit::1',
    ['Produce', 'OffsetCommit', 500],
    'apply OffsetCommit, kill, OffsetCommit closed, +500, Produce closed',
  ],
  ['kill-during:Fetch::1:50ms', ['Fetch', 50], 'apply Fetch, Fetch ok, +50, kill'],
  ['split:Fetch::1:50ms', ['Fetch', 50], 'apply Fetch, Fetch ok, +50, release'],
  [
    'split:Fetch::1:50ms',
    ['Fetch', 'Heartbeat', 'JoinGroup'],
    'apply Fetch, Fetch ok, Heartbeat ok, evict replaced, release, JoinGroup ok',
  ],
  [
    'split:Fetch::1:50ms+kill-before:Produce::1',
    ['Fetch', 'Produce'],
    'apply Fetch, Fetch ok, kill, release, Produce closed',
  ],
  ['split:Fetch::1:50ms+lose-response:Fetch::1', ['Fetch'], 'apply Fetch, Fetch closed'],
  [
    'error:OffsetCommit::1',
    ['OffsetCommit', 250],
    'apply OffsetCommit, +250, OffsetCommit NOT_COORDINATOR',
  ],
  [
    'error:Produce::1:50ms',
    ['Produce', 'Produce', 'Fetch', 50, 'Produce'],
    'Produce NOT_LEADER_OR_FOLLOWER, Produce NOT_LEADER_OR_FOLLOWER, apply Fetch, Fetch ok, +50, apply Produce, Produce ok',
  ],
  ['error-after:Produce::1', ['Produce'], 'apply Produce, Produce REQUEST_TIMED_OUT'],
  [
    'outage:Produce::1:50ms',
    ['Produce', 'JoinGroup', 50, 'JoinGroup'],
    'Produce closed, JoinGroup closed, +50, evict replaced, JoinGroup ok',
  ],
  [
    'rebalance:Fetch::1',
    ['Fetch', 'Heartbeat', 100],
    'rebalance, apply Fetch, Fetch ok, +100, Heartbeat ok',
  ],
  [
    'rebalance:Fetch::1',
    ['Fetch', 3200, 'Heartbeat'],
    'rebalance, +3200, apply Fetch, Fetch ok, Heartbeat ok',
  ],
  [
    'evict:Produce::1',
    ['Produce', 'Heartbeat', 0, 100],
    'evict, +0, Heartbeat ok, +100, apply Produce, Produce ok',
  ],
  ['evict:OffsetCommit::1', ['OffsetCommit'], 'evict, apply OffsetCommit, OffsetCommit ok'],
  ['slow:JoinGroup::1:50ms', ['JoinGroup', 49, 1], '+49, +1, evict replaced, JoinGroup ok'],
  [
    'split:Fetch::1:9000ms+error:JoinGroup::1:COORDINATOR_LOAD_IN_PROGRESS',
    ['Fetch', 'JoinGroup', 250, 250],
    'apply Fetch, Fetch ok, +250, JoinGroup COORDINATOR_LOAD_IN_PROGRESS, +250, release',
  ],
  ['sigterm:Produce::1', ['Produce', 250], 'SIGTERM, +250, apply Produce, Produce ok'],
  ['sigterm:Fetch::1', ['Fetch', 20], 'apply Fetch, Fetch ok, +20, SIGTERM'],
  [
    'sigterm:Produce::1:50ms',
    ['Produce', 'OffsetCommit', 50],
    'SIGTERM, apply OffsetCommit, OffsetCommit ok, +50, Produce closed',
  ],
  ['move-leader:Produce::1', ['Produce'], 'move leader, apply Produce, Produce ok'],
  ['stop-coordinator:OffsetCommit::1', ['OffsetCommit'], 'stop coordinator, OffsetCommit closed'],
  [
    'pause:Produce::1:50ms',
    ['Produce', 'Produce', 'Heartbeat', 50],
    'Heartbeat ok, +50, apply Produce, apply Produce, Produce ok, Produce ok',
  ],
]

t.test('each disturbance applies, delays or rejects the expected requests', async (t) => {
  for (const [id, actions, events] of CASES) t.equal(await run(id, actions), events, id)
})
