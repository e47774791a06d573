import { useLayoutEffect, useState } from 'preact/hooks'
import type { Transport } from '../../console/web/api.ts'
import type { Activity, Command, ConsoleResponse, EngineState, Report } from '../messages.ts'

/** The bundled source of `engine/worker.ts`. Defined by the build. */
declare const SAMSA_ENGINE: string

const SCRIPT_URL = URL.createObjectURL(new Blob([SAMSA_ENGINE], { type: 'text/javascript' }))

/** The page's handle on a worker and its cluster. */
export class Engine {
  state: EngineState = {}
  /** The learner's predictions by step, which outlast a visit to the sandbox. */
  readonly guesses = new Map<number, string>()
  readonly #worker = new Worker(SCRIPT_URL)
  readonly #listeners = new Set<() => void>()
  readonly #requests = new Map<number, (response: ConsoleResponse) => void>()
  #lastId = 0
  readonly activity: Activity

  constructor(activity: Activity) {
    this.activity = activity
    this.#worker.onmessage = ({ data }: MessageEvent<Report>) => {
      if ('state' in data) this.#update(data.state)
      else this.#requests.get(data.response.id)?.(data.response)
    }
    this.#worker.onerror = ({ message }) =>
      this.#update({ failure: message || 'The browser did not start the worker' })
    this.send({ type: 'open', activity })
  }

  send(command: Command): void {
    this.#worker.postMessage(command)
  }

  /** Sends the console's requests to the worker instead of the network. */
  readonly transport: Transport = async (path, { signal, method, headers, body = '' }) => {
    signal?.throwIfAborted()
    const id = ++this.#lastId
    const ended = new AbortController()
    const response = await new Promise<ConsoleResponse>((resolve, reject) => {
      this.#requests.set(id, resolve)
      const abandon = (): void => {
        this.send({ type: 'abandon', id })
        reject(signal?.reason)
      }
      signal?.addEventListener('abort', abandon, { signal: ended.signal })
      const { pathname, search } = new URL(path, 'http://localhost/console/')
      this.send({ type: 'request', id, method, target: pathname + search, headers, body })
    }).finally(() => {
      ended.abort()
      this.#requests.delete(id)
    })
    return new Response(response.body.length > 0 ? response.body : null, response)
  }

  /** @returns a function that unsubscribes */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): void {
    this.#worker.terminate()
  }

  #update(change: EngineState): void {
    this.state = { ...this.state, ...change }
    for (const listener of this.#listeners) listener()
  }
}

/** Returns a part of an engine's state, and re-renders when that part changes. */
export function useEngine<T>(engine: Engine, select: (state: EngineState) => T): T {
  const [, setSelected] = useState<T>()
  useLayoutEffect(() => {
    const update = () => setSelected(select(engine.state))
    update()
    return engine.subscribe(update)
  }, [engine])
  return select(engine.state)
}
