import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { RequestDispatcher } from '../../../src/network/dispatcher.ts'
import { CLOSE_CONNECTION, handler, NO_RESPONSE } from '../../../src/network/handler.ts'
import type { RequestInterceptor } from '../../../src/network/interceptor.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { newPeer } from '../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../support/network/server-fixture.ts'
import { dispatcherWith, frameOf, heartbeat } from './heartbeat-dispatcher.ts'

t.test('a throttle time above the int32 range still produces a response', async (t) => {
  const throttled = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: (context) => {
      context.throttleTimeMs = 2 ** 32
      return { errorCode: 0 }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  const dispatcher = new RequestDispatcher({ handlers: [throttled], logger: silentLogger })
  const { frame, throttleMs } = await dispatcher.dispatch(frameOf(), newPeer())
  t.equal(throttleMs, 2 ** 32)
  t.equal(Buffer.concat(frame).readInt32BE(8), 2 ** 31 - 1)
})

t.test(
  'a request has the principal from when it was read, and reports its throttle time',
  async (t) => {
    const principals: string[] = []
    const slow = handler(HeartbeatRequest, HeartbeatResponse, {
      handle: async (context) => {
        await undefined
        principals.push(context.principal)
        if (principals.length === 2) context.throttleTimeMs = 250
        return { errorCode: 0 }
      },
      refuse: (_, { code }) => ({ errorCode: code }),
    })
    const dispatcher = new RequestDispatcher({ handlers: [slow], logger: silentLogger })
    const peer = newPeer()
    const first = dispatcher.dispatch(frameOf(), peer)
    peer.principal = 'User:alice'
    const replies = [await first, await dispatcher.dispatch(frameOf(), peer)]
    t.strictSame(principals, ['User:ANONYMOUS', 'User:alice'])
    t.strictSame(
      replies.map(({ throttleMs, frame }) => [throttleMs, Buffer.concat(frame).readInt32BE(8)]),
      [
        [0, 0],
        [250, 250],
      ],
    )
  },
)

t.test('interceptors wrap the handler, with the first outermost', async (t) => {
  const seen: string[] = []
  const frames: Buffer[] = []
  const named = (name: string): RequestInterceptor => ({
    intercept: (_, proceed) => {
      seen.push(`${name} before`)
      const result = proceed()
      seen.push(`${name} after`)
      return result
    },
    responded: (exchange, { frame }) => {
      seen.push(`${name} responded`)
      frames.push(exchange.frame, Buffer.concat(frame))
    },
  })
  const request = frameOf()
  const { frame } = await dispatcherWith(named('a'), named('b')).dispatch(request, newPeer())
  const order = ['a before', 'b before', 'b after', 'a after', 'a responded', 'b responded']
  t.strictSame(seen, order)
  const response = Buffer.concat(frame)
  t.equal(response.length, 14)
  t.strictSame(frames, [request, response, request, response], 'interceptors receive both frames')
})

t.test(
  'an interceptor can respond, change the request, reject it or close the connection',
  async (t) => {
    const errorOf = async (interceptor: RequestInterceptor) => {
      const outcome = await dispatcherWith(interceptor).dispatch(frameOf(), newPeer())
      return outcome.close ? 'closed' : Buffer.concat(outcome.frame).readInt16BE(12)
    }
    t.equal(await errorOf({ intercept: () => ({ errorCode: 27 }) }), 27)
    t.equal(await errorOf({ intercept: () => Promise.resolve(CLOSE_CONNECTION) }), 'closed')
    const thrown = new KafkaError(ErrorCode.NOT_COORDINATOR)
    const refused = ErrorCode.NOT_COORDINATOR
    t.equal(
      await errorOf({
        intercept: () => {
          throw thrown
        },
      }),
      refused,
    )
    t.equal(await errorOf({ intercept: () => Promise.reject(thrown) }), refused)
    const other = { ...heartbeat, memberId: 'thrower' }
    const unknown = ErrorCode.UNKNOWN_MEMBER_ID
    t.equal(await errorOf({ intercept: (_, proceed) => proceed(other) }), unknown)
  },
)

t.test('requests of a connection do not overlap while an interceptor may delay them', async (t) => {
  const overlapping = handler(ProduceRequest, ProduceResponse, {
    overlaps: true,
    handle: () => NO_RESPONSE,
    refuse: () => CLOSE_CONNECTION,
  })
  const holding = { isOrdering: false }
  const dispatcher = new RequestDispatcher({
    handlers: [overlapping],
    logger: silentLogger,
    interceptors: [holding],
  })
  const frame = requestFrame(ApiKey.Produce, 9, 1, { acks: 1, timeoutMs: 1, topicData: [] })
  t.ok(dispatcher.overlaps(frame.subarray(4)))
  holding.isOrdering = true
  t.notOk(dispatcher.overlaps(frame.subarray(4)))
})
