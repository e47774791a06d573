import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { BrokerOptions } from '../../../../src/index.ts'
import { controlRoutes } from '../../../../src/tools/embedded/control/control-handler.ts'
import { isParameter } from '../../../../src/tools/http/route.ts'
import { validationError } from '../../../../src/tools/http/schema.ts'
import { type Body, Fixture } from '../../broker-fixture.ts'
import type { Teardown } from '../../teardown.ts'

export interface ControlResponse {
  readonly status: number
  readonly headers: Headers
  readonly text: string
  readonly body: Body
}

/** A broker and a control API client that validates each response against the route's schema. */
export class ControlFixture {
  static async start(t: Teardown, options: BrokerOptions = {}): Promise<ControlFixture> {
    return new ControlFixture(await Fixture.start(t, { controlPort: 0, ...options }))
  }
  readonly fixture: Fixture

  private constructor(fixture: Fixture) {
    this.fixture = fixture
  }

  get broker() {
    return this.fixture.broker
  }

  get url(): URL {
    return new URL(this.broker.controlUrl!)
  }

  get port(): number {
    return Number(this.url.port)
  }

  /** @param body sent as JSON, or unchanged if `headers` has a content type */
  async request(
    method: string,
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<ControlResponse> {
    const isText = headers['content-type'] !== undefined
    const response = await fetch(new URL(path, this.url), {
      method,
      headers: { 'content-type': 'application/json', ...headers },
      ...(body === undefined ? {} : { body: isText ? String(body) : JSON.stringify(body) }),
    })
    const text = await response.text()
    const isJson = response.headers.get('content-type')?.startsWith('application/json') === true
    const json = isJson ? JSON.parse(text) : {}
    if (response.ok && isJson) validateResponse(method, path, json)
    return { status: response.status, headers: response.headers, text, body: json }
  }

  /** Returns the body of a successful GET, or throws. */
  async get(path: string): Promise<Body> {
    return this.#successBody('GET', path, await this.request('GET', path))
  }

  async post(path: string, body?: unknown): Promise<Body> {
    return this.#successBody('POST', path, await this.request('POST', path, body))
  }

  #successBody(method: string, path: string, { status, text, body }: ControlResponse): Body {
    if (status !== 200) throw new Error(`${method} ${path}: ${status} ${text}`)
    return body
  }

  /** Opens a connection for sending raw HTTP. */
  raw(): Promise<RawHttp> {
    return RawHttp.connect(this.port)
  }
}

/** Throws if a response does not match the schema of its route. */
function validateResponse(method: string, path: string, json: unknown): void {
  const segmentsOfPath = path.split('?')[0]!.split('/').slice(1)
  const route = controlRoutes().find(
    (each) =>
      each.method === method &&
      each.segments.length === segmentsOfPath.length &&
      each.segments.every((segment, i) => isParameter(segment) || segment === segmentsOfPath[i]),
  )
  if (route === undefined || 'mediaType' in route.responseSchema) return
  const problem = validationError(route.responseSchema, json, 'the response')
  if (problem !== undefined) throw new Error(`${method} ${path}: ${problem.message}`)
}

export class RawHttp {
  received = ''
  isClosed = false

  static async connect(port: number): Promise<RawHttp> {
    const socket = connect(port, '127.0.0.1')
    const raw = new RawHttp(socket)
    await once(socket, 'connect')
    return raw
  }
  private readonly socket: Socket

  constructor(socket: Socket) {
    this.socket = socket
    socket.on('error', () => {})
    socket.on('data', (bytes) => {
      this.received += bytes.toString()
    })
    socket.on('close', () => {
      this.isClosed = true
    })
  }

  send(text: string): void {
    this.socket.write(text)
  }

  close(): void {
    this.socket.destroy()
  }

  get statuses(): number[] {
    return [...this.received.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => Number(status))
  }
}
