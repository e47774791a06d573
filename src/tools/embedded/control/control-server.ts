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
        "or send the header Authorization: Bearer TOKEN. The token in the console's URL also works",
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
  /** A fixed port, which also enables the server without a console; 0 selects a free port. */
  readonly controlPort: number | undefined
  /** Bearer token that the control API requires (default: that of the console, if it needs one). */
  readonly controlToken?: string | undefined
  /** Another fixed port of the same server. False disables the console. */
  readonly consolePort: number | false | undefined
  /** Whether the console's port listens on all interfaces, as in a container. `controlPort` alone never does. */
  readonly bindsAllInterfaces?: boolean
  /** The config of any one broker. */
  readonly config: BrokerConfig
  /** Creates the handler on the first request. */
  readonly handler: () => Promise<HttpHandler>
  readonly logger: Logger
}

/** The HTTP server of the control API and the console. */
export interface ControlServer {
  /** `http://127.0.0.1:port` */
  readonly controlUrl: string
  /** Undefined if the control API requires no token. */
  readonly controlToken: string | undefined
  /** The console's URL, including the token if one is required; undefined if the console is disabled. */
  readonly consoleUrl: string | undefined
  /** Aborts requests in flight and closes all connections. */
  close(): Promise<void>
}

interface Port {
  /** Undefined selects the default. */
  readonly port: number | undefined
  readonly bindsAllInterfaces: boolean
}

/**
 * Opens the server of the control API and the console. Both require a token if the brokers restrict access, if
 * other hosts can connect, or with `controlToken`.
 * @returns undefined if the console is disabled, and there is no `controlPort`
 * @throws Error with a user-facing message
 */
export async function openControlServer(
  options: ControlServerOptions,
): Promise<ControlServer | undefined> {
  const { controlPort, controlToken, consolePort, config } = options
  if (controlPort === undefined && consolePort === false) return undefined
  const ports = portsOf(options)
  const isExposed = ports.some(({ bindsAllInterfaces }) => bindsAllInterfaces)
  const needsToken = controlToken !== undefined || isExposed || !isOpen(config)
  const token = needsToken ? systemRandom.bytes(TOKEN_BYTES).toString('base64url') : undefined
  // The ports share one handler, which has the snapshots.
  let loading: Promise<HttpHandler> | undefined
  const handler = (): Promise<HttpHandler> => {
    loading ??= guarded(options, token).catch((error: unknown) => {
      loading = undefined
      throw error
    })
    return loading
  }
  const listeners: HttpListener[] = []
  const close = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.close()))
  }
  const urls: string[] = []
  for (const each of ports) {
    const listener = await listen(each, handler).catch(async (error: unknown) => {
      await close()
      throw error instanceof NetworkError ? listenError(error, each, controlPort) : error
    })
    const { host, port } = listener.address
    listeners.push(listener)
    urls.push(`http://${each.bindsAllInterfaces ? 'localhost' : host}:${port}`)
  }
  const page = `${urls.at(-1)}${CONSOLE_PATH}/${token === undefined ? '' : `?token=${token}`}`
  return {
    controlUrl: urls[0]!,
    controlToken: controlToken ?? token,
    consoleUrl: consolePort === false ? undefined : page,
    close,
  }
}

/** Returns one port or, if the options fix two, that of the control API and then that of the console. */
function portsOf({
  controlPort,
  consolePort,
  bindsAllInterfaces = false,
}: ControlServerOptions): readonly Port[] {
  const forControl = { port: controlPort, bindsAllInterfaces: false }
  const forConsole = { port: consolePort || undefined, bindsAllInterfaces }
  if (controlPort === undefined) return [forConsole]
  if (!consolePort) return [forControl]
  return controlPort === 0 || controlPort === consolePort ? [forConsole] : [forControl, forConsole]
}

async function listen(
  { port: specified, bindsAllInterfaces }: Port,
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

function listenError(cause: NetworkError, { port }: Port, controlPort: number | undefined): Error {
  const reason = cause.code === 'EADDRINUSE' ? `port ${port} is in use` : cause.message
  const service = controlPort !== undefined && port === controlPort ? 'control API' : 'console'
  return new Error(`Cannot open the ${service}: ${reason}`, { cause })
}

/** Whether the brokers have no authorizer and only PLAINTEXT listeners. */
const isOpen = (config: BrokerConfig): boolean =>
  config.get('authorizer.class.name') === '' &&
  config.brokerListeners.every(({ securityProtocol }) => securityProtocol === 'PLAINTEXT')

async function guarded(
  { handler, controlToken, logger }: ControlServerOptions,
  token: string | undefined,
): Promise<HttpHandler> {
  try {
    const inside = await handler()
    if (token === undefined) return inside
    const { TokenGuard } = await import('./token-guard.ts')
    return new TokenGuard(inside, token, { token: controlToken ?? token, refusal: UNAUTHORIZED })
  } catch (error) {
    logger.error({ err: error }, 'Failed to load the control API')
    throw error
  }
}
