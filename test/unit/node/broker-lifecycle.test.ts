import { t } from '#tap'
import { BrokerLifecycle } from '../../../src/broker/cluster/broker-lifecycle.ts'
import type { ControllerApi, ControllerChannel } from '../../../src/controller/channel.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import type { BrokerHeartbeatRequest } from '../../../src/protocol/schema/broker-heartbeat.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { until } from '../../support/until.ts'

const HEARTBEAT_MS = 2000
const REGISTRATION_TIMEOUT_MS = 60_000

/** A controller with scripted responses. */
class FakeController implements ControllerChannel {
  readonly requests: { api: ControllerApi; request: unknown }[] = []
  registration: () => object = () => ({ errorCode: 0, brokerEpoch: 17 })
  heartbeat: (request: BrokerHeartbeatRequest) => object = () => ({})

  get heartbeats(): BrokerHeartbeatRequest[] {
    return this.requests
      .filter(({ api }) => api === 'BrokerHeartbeat')
      .map(({ request }) => request as BrokerHeartbeatRequest)
  }

  async request(api: ControllerApi, _version: number, request: unknown): Promise<never> {
    this.requests.push({ api, request })
    if (api === 'BrokerRegistration') return this.registration() as never
    return {
      errorCode: 0,
      isCaughtUp: true,
      isFenced: false,
      shouldShutDown: false,
      ...this.heartbeat(request as BrokerHeartbeatRequest),
    } as never
  }
}

function brokerWith(channel: ControllerChannel, cordoned: readonly string[] = []) {
  const clock = new ManualClock()
  const lifecycle = new BrokerLifecycle({
    nodeId: 3,
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
    incarnationId: 'cG9zc2libHktYS10b3BpYw',
    listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 0 }],
    features: new Map([['metadata.version', { min: 7, max: 30 }]]),
    rack: 'r1',
    directories: ['b', 'a'],
    cordonedDirectories: () => cordoned,
    previousEpoch: 11,
    channel,
    clock,
    logger: silentLogger,
    heartbeatIntervalMs: HEARTBEAT_MS,
    registrationTimeoutMs: REGISTRATION_TIMEOUT_MS,
    metadataOffset: () => 42,
  })
  return { clock, lifecycle }
}

/** Advances the clock in small steps until `done` settles. */
async function advanceUntil<T>(clock: ManualClock, done: Promise<T>): Promise<T> {
  let isDone = false
  const settled = done.finally(() => {
    isDone = true
  })
  settled.catch(() => {})
  await until(() => {
    clock.advance(500)
    return isDone
  })
  return settled
}

t.test('a broker registers with its full description', async (t) => {
  const controller = new FakeController()
  const { lifecycle } = brokerWith(controller)
  await lifecycle.register()
  t.equal(lifecycle.brokerEpoch, 17)
  assertMatch(t, controller.requests, [
    {
      api: 'BrokerRegistration',
      request: {
        brokerId: 3,
        listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }],
        features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 30 }],
        rack: 'r1',
        logDirs: ['a', 'b'],
        previousBrokerEpoch: 11,
      },
    },
  ])
})

t.test('registration is retried until it succeeds', async (t) => {
  const controller = new FakeController()
  const responses = [
    () => {
      throw new KafkaError(ErrorCode.NOT_CONTROLLER)
    },
    () => ({ errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION, brokerEpoch: -1 }),
    () => ({ errorCode: 0, brokerEpoch: 5 }),
  ]
  controller.registration = () => responses.shift()!()
  const { clock, lifecycle } = brokerWith(controller)
  await advanceUntil(clock, lifecycle.register())
  t.equal(lifecycle.brokerEpoch, 5)
})

t.test('registration eventually times out', async (t) => {
  const controller = new FakeController()
  controller.registration = () => ({ errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION })
  const { clock, lifecycle } = brokerWith(controller)
  await t.rejects(advanceUntil(clock, lifecycle.register()), {
    code: ErrorCode.DUPLICATE_BROKER_REGISTRATION,
  })
})

t.test('a broker is fenced until the controller unfences it', async (t) => {
  const controller = new FakeController()
  let isFenced = true
  controller.heartbeat = () => ({ isFenced })
  const { clock, lifecycle } = brokerWith(controller)
  await lifecycle.register()
  let isUnfenced = false
  const unfenced = lifecycle.unfence().then(() => {
    isUnfenced = true
  })
  await until(() => {
    clock.advance(50)
    return controller.heartbeats.length >= 3
  })
  t.equal(isUnfenced, false)
  t.match(controller.heartbeats[0], {
    brokerEpoch: 17,
    wantFence: false,
    currentMetadataOffset: 42,
  })
  isFenced = false
  await advanceUntil(clock, unfenced)
  t.equal(lifecycle.isFenced, false)
  lifecycle.close()
  t.equal(clock.pendingTimers, 0)
})

t.test(
  'heartbeats are periodic, and failed or cordoned directories are reported immediately',
  async (t) => {
    const controller = new FakeController()
    const cordoned: string[] = []
    const { clock, lifecycle } = brokerWith(controller, cordoned)
    await lifecycle.register()
    await lifecycle.unfence()
    t.equal(controller.heartbeats.length, 1)
    await until(() => clock.pendingTimers === 1, 'the second heartbeat to be scheduled')
    clock.advance(HEARTBEAT_MS - 1)
    t.equal(controller.heartbeats.length, 1)
    clock.advance(1)
    await until(() => controller.heartbeats.length === 2, 'the second heartbeat')
    await until(() => clock.pendingTimers === 1, 'the third heartbeat to be scheduled')
    lifecycle.directoryFailed('b')
    await until(() => controller.heartbeats.length === 3, 'the third heartbeat')
    t.strictSame(controller.heartbeats[2]!.offlineLogDirs, ['b'])
    t.strictSame(controller.heartbeats[2]!.cordonedLogDirs, [])
    await until(() => clock.pendingTimers === 1, 'the fourth heartbeat to be scheduled')
    cordoned.push('a')
    lifecycle.metadataUpdated()
    await until(() => controller.heartbeats.length === 4, 'the fourth heartbeat')
    t.strictSame(controller.heartbeats[3]!.cordonedLogDirs, ['a'])
    lifecycle.close()
  },
)

t.test('a controlled shutdown continues until the controller agrees', async (t) => {
  const controller = new FakeController()
  const { clock, lifecycle } = brokerWith(controller)
  await lifecycle.register()
  await lifecycle.unfence()
  const before = controller.heartbeats.length
  controller.heartbeat = ({ wantShutDown }) => ({
    shouldShutDown: wantShutDown && controller.heartbeats.length >= before + 3,
  })
  await advanceUntil(clock, lifecycle.shutdown(60_000))
  t.ok(controller.heartbeats.slice(before).every(({ wantShutDown }) => wantShutDown))
  t.ok(controller.heartbeats.length >= before + 3)
  t.equal(clock.pendingTimers, 0, 'no timers remain')
})

t.test('a controlled shutdown times out if the controller does not respond', async (t) => {
  const controller = new FakeController()
  const { clock, lifecycle } = brokerWith(controller)
  await lifecycle.register()
  await lifecycle.unfence()
  controller.heartbeat = () => {
    throw new KafkaError(ErrorCode.NOT_CONTROLLER)
  }
  await advanceUntil(clock, lifecycle.shutdown(10_000))
  t.equal(clock.pendingTimers, 0, 'no timers remain')
})
