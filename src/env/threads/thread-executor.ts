import { createRequire } from 'node:module'
import os from 'node:os'
import type { Worker } from 'node:worker_threads'
import { clearTimeout, setTimeout, type TimerHandle } from '../time/machine-time.ts'
import {
  type Executor,
  ExecutorFullError,
  inlineExecutor,
  type Job,
  JobTimeoutError,
} from './executor.ts'
import { type JobReply, type JobRequest, pack, unpack } from './job-message.ts'

type WorkerThreads = typeof import('node:worker_threads')

/** Independent of the number of cores, because each thread takes several megabytes. */
const MAX_THREADS = 4
/** A thread exits after it has been idle for this long. */
const IDLE_MS = 10_000
/** A job's time is counted in steps, so that a pause of the process costs it at most one. */
const TIMEOUT_STEP_MS = 1000
const MAX_WAITING = 1024

export interface ThreadExecutorOptions {
  /** A script that calls `serveJobs`. Its `require` resolves from {@link base}. */
  readonly script: string
  /** The module path or URL from which packages are resolved. */
  readonly base: string | URL
  readonly maxThreads?: number
  readonly maxWaiting?: number
  readonly idleMs?: number
  /** A job that runs longer is terminated with its thread (default: no limit). */
  readonly maxJobMs?: number
}

interface Pending {
  readonly job: Job<object, object>
  readonly input: object
  readonly resolve: (output: object) => void
  readonly reject: (error: Error) => void
}

interface Thread {
  readonly worker: Worker
  isReady: boolean
  pending: Pending | undefined
  /** Terminates the thread when its job times out or it has been idle too long. */
  timer: TimerHandle | undefined
}

/**
 * Runs jobs in a pool of worker threads, which start on demand and do not keep the process alive.
 * If threads cannot start, jobs run inline.
 */
export class ThreadExecutor implements Executor {
  readonly #threads = new Set<Thread>()
  readonly #waiting: Pending[] = []
  readonly #options: Required<ThreadExecutorOptions>
  #hasThreads = true
  #isClosed = false

  constructor(options: ThreadExecutorOptions) {
    this.#options = {
      maxThreads: Math.min(os.availableParallelism(), MAX_THREADS),
      maxWaiting: MAX_WAITING,
      idleMs: IDLE_MS,
      maxJobMs: Infinity,
      ...options,
    }
  }

  /** The current number of threads. */
  get threads(): number {
    return this.#threads.size
  }

  run<Input extends object, Output extends object>(
    job: Job<Input, Output>,
    input: Input,
  ): Promise<Output> {
    if (this.#isClosed) return Promise.reject(new Error('The executor is closed'))
    if (!this.#hasThreads) return inlineExecutor.run(job, input)
    const { maxWaiting } = this.#options
    if (this.#waiting.length >= maxWaiting) return Promise.reject(new ExecutorFullError(maxWaiting))
    return new Promise((resolve, reject) => {
      this.#waiting.push({ job, input, resolve, reject } as unknown as Pending)
      this.#drainQueue()
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    const threads = [...this.#threads]
    for (const { reject } of this.#waiting.splice(0)) reject(new Error('The executor is closed'))
    await Promise.all(threads.map(({ worker }) => worker.terminate()))
  }

  #drainQueue(): void {
    while (this.#waiting.length > 0) {
      const idle = [...this.#threads].find(({ pending }) => pending === undefined)
      const thread = idle ?? this.#start()
      if (thread === undefined) return
      this.#dispatch(thread, this.#waiting.shift()!)
    }
  }

  #dispatch(thread: Thread, pending: Pending): void {
    clearTimeout(thread.timer)
    thread.pending = pending
    thread.worker.ref()
    if (thread.isReady) this.#startTimeout(thread)
    const { message, transfer } = pack(pending.input, true)
    const request: JobRequest = { name: pending.job.name, input: message }
    thread.worker.postMessage(request, transfer)
  }

  /** Returns undefined if the pool is at its maximum size, or if threads cannot start. */
  #start(): Thread | undefined {
    if (this.#threads.size >= this.#options.maxThreads) return undefined
    let worker: Worker
    try {
      worker = this.#startWorker()
    } catch {
      // For example, `node --permission` without `--allow-worker`.
      this.#fallBackToInline(undefined)
      return undefined
    }
    const thread: Thread = { worker, isReady: false, pending: undefined, timer: undefined }
    this.#threads.add(thread)
    worker.on('message', (reply: JobReply) => this.#onReply(thread, reply))
    let cause: Error | undefined
    worker.on('error', (error: Error) => {
      cause = error
    })
    worker.on('exit', () => this.#onExit(thread, cause))
    return thread
  }

  #startWorker(): Worker {
    const { script, base } = this.#options
    // Loaded on first use, because many brokers never need a thread.
    const threads = createRequire(base)('node:worker_threads') as WorkerThreads
    return new threads.Worker(script, {
      eval: true,
      workerData: { base: String(base) },
      // The host program's loaders and preloaded modules must not run in the worker.
      execArgv: [],
      env: {},
    })
  }

  #onReply(thread: Thread, { output, error }: JobReply): void {
    if (!thread.isReady) {
      thread.isReady = true
      this.#startTimeout(thread)
      return
    }
    // The response may have raced with the thread's termination.
    if (thread.pending === undefined) return
    const { resolve, reject } = thread.pending
    clearTimeout(thread.timer)
    thread.pending = undefined
    this.#drainQueue()
    if (thread.pending === undefined) this.#markIdle(thread)
    if (error === undefined) resolve(unpack(output!))
    else reject(Object.assign(new Error(error.message), error.fields))
  }

  /** Starts the job's timeout. Only terminating the thread can stop a job. */
  #startTimeout(thread: Thread): void {
    const { pending } = thread
    const maxJobMs = this.#options.maxJobMs + (pending?.job.extraMs?.(pending.input) ?? 0)
    if (maxJobMs === Infinity) return
    const countDown = (leftMs: number): void => {
      if (leftMs > 0) {
        const stepMs = Math.min(leftMs, TIMEOUT_STEP_MS)
        thread.timer = setTimeout(() => countDown(leftMs - stepMs), stepMs)
        return
      }
      const { reject } = thread.pending!
      this.#terminate(thread)
      reject(new JobTimeoutError(maxJobMs))
      this.#drainQueue()
    }
    countDown(maxJobMs)
  }

  #markIdle(thread: Thread): void {
    // close() waits for the thread to exit, so it must keep the process alive.
    if (this.#isClosed) return
    thread.worker.unref()
    thread.timer = setTimeout(() => this.#terminate(thread), this.#options.idleMs)
    thread.timer.unref()
  }

  /** Removes the thread from the pool first, because termination is asynchronous. */
  #terminate(thread: Thread): void {
    thread.pending = undefined
    this.#threads.delete(thread)
    void thread.worker.terminate()
  }

  #onExit(thread: Thread, cause: Error | undefined): void {
    clearTimeout(thread.timer)
    this.#threads.delete(thread)
    const { pending } = thread
    if (!thread.isReady && !this.#isClosed) this.#fallBackToInline(pending)
    else pending?.reject(cause ?? new Error('The worker thread exited'))
    this.#drainQueue()
  }

  /** Falls back to inline execution after a thread has failed to start. */
  #fallBackToInline(pending: Pending | undefined): void {
    this.#hasThreads = false
    const left = this.#waiting.splice(0)
    for (const { job, input, resolve, reject } of pending ? [pending, ...left] : left) {
      inlineExecutor.run(job, input).then(resolve, reject)
    }
  }
}
