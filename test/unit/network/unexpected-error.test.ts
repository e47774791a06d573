import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { ExecutorFullError } from '../../../src/env/threads/executor.ts'
import { asKafkaError } from '../../../src/network/unexpected-error.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'

t.test('an unexpected error is mapped for the client and logged', async (t) => {
  const logged: unknown[] = []
  const logger = { ...silentLogger, error: (about: object) => logged.push(about) }
  const codeOf = (error: unknown) => asKafkaError(error, logger as never, 'it failed').code
  t.equal(codeOf(new KafkaError(ErrorCode.CORRUPT_MESSAGE)), ErrorCode.CORRUPT_MESSAGE)
  t.equal(codeOf(new ExecutorFullError(5)), ErrorCode.REQUEST_TIMED_OUT)
  t.strictSame(logged, [])
  const err = new TypeError('internal error')
  t.equal(codeOf(err), ErrorCode.UNKNOWN_SERVER_ERROR)
  t.strictSame(logged, [{ err }])
})
