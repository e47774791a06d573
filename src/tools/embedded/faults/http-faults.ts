import type { HttpRequest, HttpResponse } from '../../../env/net/http.ts'
import { httpMatcher } from '../../diagnostics/http-selector.ts'
import type { ActiveFault } from './active-fault.ts'
import { httpApis, statusOf } from './check-spec.ts'
import type { FaultAction } from './fault-spec.ts'

/** Undefined closes the connection without a response. */
type Outcome = Promise<HttpResponse | undefined>
type Proceed = () => Outcome

interface HttpFault {
  readonly fault: ActiveFault
  readonly isSelected: (method: string, path: string) => boolean
}

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'

/** Applies faults to schema registry requests. */
export class HttpFaults {
  #faults: readonly HttpFault[] = []
  private readonly onFire: (request: HttpRequest, fault: ActiveFault) => void

  constructor(onFire: (request: HttpRequest, fault: ActiveFault) => void) {
    this.onFire = onFire
  }

  /** @returns false if the fault is not for the schema registry */
  add(fault: ActiveFault): boolean {
    const matchers = httpApis(fault.spec)?.map(httpMatcher)
    if (matchers === undefined) return false
    const isSelected = (method: string, path: string) => matchers.some((is) => is(method, path))
    const both = [...this.#faults, { fault, isSelected }]
    this.#faults = [...both.filter(isDelay), ...both.filter((each) => !isDelay(each))]
    return true
  }

  forget(spent: ActiveFault): void {
    this.#faults = this.#faults.filter(({ fault }) => fault !== spent)
  }

  /** @param proceed handles the request without faults */
  intercept(request: HttpRequest, proceed: Proceed): Outcome {
    if (this.#faults.length === 0) return proceed()
    const [path = ''] = request.target.split('?', 1)
    const selectedPart = this.#faults.filter(({ isSelected }) => isSelected(request.method, path))
    return this.#run(selectedPart, request, proceed)
  }

  #run([next, ...rest]: readonly HttpFault[], request: HttpRequest, proceed: Proceed): Outcome {
    if (next === undefined) return proceed()
    const proceedToNext = () => this.#run(rest, request, proceed)
    if (!next.fault.draw()) return proceedToNext()
    this.onFire(request, next.fault)
    return applyFault(next.fault, request, proceedToNext)
  }
}

/** Delays run first and add up. Of the other faults, the oldest responds. */
const isDelay = ({ fault }: HttpFault): boolean => fault.spec.kind === 'delay'

async function applyFault(fault: ActiveFault, request: HttpRequest, proceed: Proceed): Outcome {
  const spec = fault.spec as Extract<
    FaultAction,
    { kind: 'error' | 'delay' | 'disconnect' | 'drop' }
  >
  const peer = peerOf(request)
  const response = spec.when === 'after' ? await proceed() : undefined
  switch (spec.kind) {
    case 'disconnect':
      return undefined
    case 'error':
      return errorResponse(Number(spec.error), spec.message ?? 'Injected fault')
    case 'delay':
    case 'drop': {
      const end = await fault.wait(peer, spec.kind === 'delay' ? spec.ms : undefined)
      if (end === 'gone' || end === 'closed') return undefined
      return spec.when === 'after' ? response : proceed()
    }
  }
}

/** Adapts an HTTP request to the peer interface that `ActiveFault.wait` needs. */
function peerOf(request: HttpRequest) {
  const peer = { hasEnded: false, endListeners: new Set<() => void>() }
  request.onAbandoned(() => {
    peer.hasEnded = true
    for (const listener of [...peer.endListeners]) listener()
  })
  return peer
}

const errorResponse = (errorCode: number, message: string): HttpResponse => ({
  status: statusOf(errorCode),
  headers: { 'content-type': MEDIA_TYPE },
  body: JSON.stringify({ error_code: errorCode, message }),
})
