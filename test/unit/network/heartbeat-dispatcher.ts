import { silentLogger } from '../../../src/env/logger.ts'
import { RequestDispatcher } from '../../../src/network/dispatcher.ts'
import { CLOSE_CONNECTION, handler, NO_RESPONSE } from '../../../src/network/handler.ts'
import type { RequestInterceptor } from '../../../src/network/interceptor.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { requestFrame } from '../../support/network/server-fixture.ts'

export const heartbeat = { groupId: 'g', generationId: 1, memberId: 'm' }
/** Returns a Heartbeat frame without its size. */
export const frameOf = (body: object = heartbeat) =>
  requestFrame(ApiKey.Heartbeat, 3, 1, body).subarray(4)

const heartbeatHandler = (errorCode: number = ErrorCode.NONE) =>
  handler(HeartbeatRequest, HeartbeatResponse, {
    handle: (_, { memberId }) => {
      if (memberId === 'thrower') throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID)
      if (memberId === 'silent') return NO_RESPONSE
      if (memberId === 'closer') return CLOSE_CONNECTION
      return { errorCode }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })

/** Returns a dispatcher for Heartbeat requests, whose member id selects the behaviour. */
export function dispatcherWith(...interceptors: RequestInterceptor[]) {
  return new RequestDispatcher({
    handlers: [heartbeatHandler()],
    logger: silentLogger,
    interceptors,
  })
}
