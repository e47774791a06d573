import {
  AdjustableLogger,
  type Logger,
  printWarning,
  silentLogger,
  warnProcess,
} from '../../../env/logger.ts'
import { isError } from '../../../util/realms.ts'
import { isolateCallback } from '../checks/user-callback.ts'

/** Beyond this number of distinct warnings, earlier ones may be repeated. */
const MAX_REMEMBERED_WARNINGS = 1000
/** Fields that mark a warning about something that the user specified. */
const USER_MISTAKES = ['config', 'configs', 'faultId', 'selector', 'seed', 'usage']
const LEVELS = ['debug', 'info', 'warn', 'error'] as const
type Level = (typeof LEVELS)[number]

/** winston takes the message first, then an object whose `message` and `stack` it treats as an error's. */
type WinstonLogger = Record<Level, (message: string, meta: object) => void>

/**
 * Adapts a user's logger (pino, winston or the console) to the broker's interface.
 * @throws TypeError if a logging method is missing
 */
export function loggerOf(given: Logger | undefined): Logger {
  if (given === undefined) return silentLogger
  const missing = LEVELS.find((level) => typeof given?.[level] !== 'function')
  if (missing !== undefined) throw new TypeError(`logger.${missing} must be a function`)
  if (given instanceof AdjustableLogger) return given
  const write = (level: Level): Logger[Level] =>
    isolateCallback(
      isWinston(given)
        ? winstonWriter(given, level)
        : (fields, message) => given[level](fields, message),
    )
  const isolated: Logger = {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
  }
  // The caller's logger receives every message, and applies its own level.
  return new AdjustableLogger(isolated, { level: 'DEBUG' })
}

/**
 * Adds the default logger to options that have none. It is silent except for warnings about the
 * configuration, a seed, a fault or a test's calls. Each becomes one process warning, however many nodes log it.
 * Advice is only printed, because some suites fail on process warnings.
 */
export function withDefaultLogger<T extends { readonly logger?: Logger }>(options: T): T {
  if (options.logger !== undefined) return options
  const reported = new Set<string>()
  const warn: Logger['warn'] = (fields, message) => {
    const key = `${fields.test} ${message}`
    if (!USER_MISTAKES.some((name) => name in fields) || reported.has(key)) return
    if (reported.size === MAX_REMEMBERED_WARNINGS) reported.clear()
    reported.add(key)
    if ('usage' in fields && fields.usage === 'advice') printWarning(message)
    else warnProcess(message)
  }
  return { ...options, logger: { ...silentLogger, warn } }
}

function isWinston(given: object): given is WinstonLogger {
  return 'transports' in given && 'format' in given
}

function winstonWriter(winston: WinstonLogger, level: Level): Logger[Level] {
  return ({ err, ...fields }, message) => {
    const failure = isError(err) ? { message: err.message, stack: err.stack } : {}
    winston[level](message, { ...fields, ...failure })
  }
}
