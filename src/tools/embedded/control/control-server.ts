import type { Logger } from '../../../env/logger.ts'
import type { HttpHandler, HttpLimits, HttpListener, HttpResponse } from '../../../env/net/http.ts'
import { NetworkError } from '../../../env/net/network.ts'
import { systemHttp } from '../../../env/net/node-http.ts'
import { systemRandom } from '../../../env/random.ts'
import type { BrokerConfig } from '../../../metadata/config/broker-config.ts'
import { CONTROL_TOKEN_VARIABLE } from '../options/control-token.ts'
import { API_HEADER, API_VERSION, CONSOLE_PATH, KAFKA_PATH } from './endpoint.ts'

/** A fixed port, because containers must declare the ports that they expose. */
const CONTAINER_PORT = 9080
const TOKEN_BYTES = 24
const UNAUTHORIZED: HttpResponse = {
  status: 401,
  headers: {
    [API_HEADER]: API_VERSION,
    'cache-control': 'no-store',
    'content-type': 'application/json',
    'www-authenticate': 'Bearer',
  },
  body: JSON.stringify({
    error: {
      code: 'UNAUTHORIZED',
      message:
        `The control API token is missing or wrong. Set ${CONTROL_TOKEN_VARIABLE} or --control-token, ` +
        'or send the header Authorization: Bearer TOKEN',
    },
  }),
}

export const LIMITS: HttpLimits = {
  maxBodyBytes: 16 * 1024 * 1024,
  // The default of socket.request.max.bytes.
  maxBodyBytesByPath: new Map([[KAFKA_PATH, 100 * 1024 * 1024]]),
  maxHeldBytes: 64 * 1024 * 1024,
  maxRequests: 256,
  maxConnections: 256,
  requestTimeoutMs: 30_000,
}

export interface ControlServerOptions {
  /** Port of the control API; 0 selects a free port. If undefined, only the console is served. */
  readonly controlPort: number | undefined
  /** Bearer token that the control API requires (default: that of the console, if it needs one). */
  readonly controlToken?: string | undefined
  /** Port of the console if there is no control port (default: a free port). False disables the console. */
  readonly consolePort: number | false | undefined
  /** Listen on all interfaces, as in a container, where loopback is unreachable from outside. */
  readonly bindsAllInterfaces?: boolean
  /** The config of any one broker. */
  readonly config: BrokerConfig
  /** Creates the handler on the first request. */
  readonly handler: () => Promise<HttpHandler>
  readonly logger: Logger
}

/** The HTTP server of the control API and the console. */
export interface ControlServer {
  /** `http://127.0.0.1:port`; undefined if the control API is disabled. */
  readonly controlUrl: string | undefined
  /** Undefined if the control API is disabled, or requires no token. */
  readonly controlToken: string | undefined
  /** The console's URL, including the token if one is required; undefined if the console is disabled. */
  readonly consoleUrl: string | undefined
  /** Aborts requests in flight and closes all connections. */
  close(): Promise<void>
}

/**
 * Opens a port for the control API and the console on the loopback addresses. Both require a token if the brokers
 * restrict access, if other hosts can connect, or with `controlToken`.
 * @returns undefined if both are disabled
 * @throws Error with a user-facing message
 */
export async function openControlServer(
  options: ControlServerOptions,
): Promise<ControlServer | undefined> {
  const { controlPort, controlToken, consolePort, bindsAllInterfaces = false, config } = options
  if (controlPort === undefined && consolePort === false) return undefined
  const needsToken = controlToken !== undefined || bindsAllInterfaces || !isOpen(config)
  const token = needsToken ? systemRandom.bytes(TOKEN_BYTES).toString('base64url') : undefined
  const handler = () => guarded(options, token)
  const specified = controlPort ?? (consolePort || undefined)
  try {
    const { address, close } = await listen(specified, bindsAllInterfaces, handler)
    const url = `http://${bindsAllInterfaces ? 'localhost' : address.host}:${address.port}`
    const page = `${url}${CONSOLE_PATH}/${token === undefined ? '' : `?token=${token}`}`
    return {
      controlUrl: controlPort === undefined ? undefined : url,
      controlToken: controlPort === undefined ? undefined : (controlToken ?? token),
      consoleUrl: consolePort === false ? undefined : page,
      close,
    }
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error
    const reason = error.code === 'EADDRINUSE' ? `port ${specified} is in use` : error.message
    const what = controlPort === undefined ? 'console' : 'control API'
    throw new Error(`Cannot open the ${what}: ${reason}`, { cause: error })
  }
}

async function listen(
  specified: number | undefined,
  bindsAllInterfaces: boolean,
  handler: () => Promise<HttpHandler>,
): Promise<HttpListener> {
  const on = (port: number) => systemHttp.listen({ port, bindsAllInterfaces }, handler, LIMITS)
  if (specified !== undefined || !bindsAllInterfaces) return on(specified ?? 0)
  try {
    return await on(CONTAINER_PORT)
  } catch (error) {
    if (error instanceof NetworkError) return on(0)
    throw error
  }
}

/** Whether the brokers have no authorizer and only PLAINTEXT listeners. */
const isOpen = (config: BrokerConfig): boolean =>
  config.get('authorizer.class.name') === '' &&
  config.brokerListeners.every(({ securityProtocol }) => securityProtocol === 'PLAINTEXT')

async function guarded(
  { handler, controlPort, controlToken, logger }: ControlServerOptions,
  token: string | undefined,
): Promise<HttpHandler> {
  try {
    const inside = await handler()
    if (token === undefined) return inside
    const { TokenGuard } = await import('./token-guard.ts')
    const api = { token: controlToken ?? token, refusal: UNAUTHORIZED }
    return new TokenGuard(inside, token, controlPort === undefined ? undefined : api)
  } catch (error) {
    logger.error({ err: error }, 'Failed to load the control API')
    throw error
  }
}
