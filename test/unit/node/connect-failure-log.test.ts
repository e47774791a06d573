import { t } from '#tap'
import { type Logger, silentLogger } from '../../../src/env/logger.ts'
import { NetworkError } from '../../../src/env/net/network.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { ConnectFailureLog } from '../../../src/node/connect-failure-log.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'

const ADDRESS = { host: 'node-1', port: 9093 }
const WRONG_PASSWORD = new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, 'invalid credentials')

function setUp(): { clock: VirtualClock; log: ConnectFailureLog; reasons: string[] } {
  const reasons: string[] = []
  const logger: Logger = {
    ...silentLogger,
    warn: (fields) => reasons.push((fields as { reason: string }).reason),
  }
  const clock = new VirtualClock(0)
  return {
    clock,
    log: new ConnectFailureLog({ clocks: { logical: clock, pacing: clock }, logger }),
    reasons,
  }
}

t.test('a failure is logged with its remedy, once a minute for each node', async (t) => {
  const { clock, log, reasons } = setUp()
  const logFailure = log.of('CONTROLLER')
  for (let i = 0; i < 3; i++) logFailure(ADDRESS, WRONG_PASSWORD)
  assertMatch(t, reasons, [
    /SASL authentication failed: invalid credentials; check the credentials in listener\.name\.controller\..*jaas/,
  ])
  t.equal(reasons.length, 1)
  logFailure(
    { ...ADDRESS, port: 9094 },
    new NetworkError('SELF_SIGNED_CERT_IN_CHAIN', 'self-signed'),
  )
  t.match(reasons[1], /ssl\.truststore\.location/)
  clock.advanceTo(60_000)
  logFailure(ADDRESS, WRONG_PASSWORD)
  t.equal(reasons.length, 3)
})

t.test('an unreachable node is not logged', async (t) => {
  const { log, reasons } = setUp()
  for (const code of ['ECONNREFUSED', 'ECONNRESET', 'ETIMEDOUT', 'ECANCELED']) {
    log.of('CONTROLLER')(ADDRESS, new NetworkError(code, 'away'))
  }
  t.strictSame(reasons, [])
})
