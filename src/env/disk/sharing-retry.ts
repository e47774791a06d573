import { monotonicMs, setTimeout } from '../time/machine-time.ts'

/** Maximum time in ms that an asynchronous operation waits for a file that is in use. */
export const SHARING_TIMEOUT_MS = 30_000
/** The same for a synchronous operation, which blocks the event loop while it waits. */
export const BLOCKING_TIMEOUT_MS = 10_000
const MAX_BACKOFF_MS = 100

export const IS_WINDOWS: boolean = process.platform === 'win32'

/** Returns the delay in ms before the next attempt, which doubles up to a limit. */
export const backoffMs = (waitedMs: number): number =>
  Math.min(Math.max(1, waitedMs), MAX_BACKOFF_MS)

/**
 * Returns whether an operation may have failed only because a file is open elsewhere, for example in a virus
 * scanner. libuv reports a sharing violation as EBUSY. It reports EPERM for a rename that an open file
 * prevents and for a deleted file that is still open, which also keeps its directory from being empty.
 */
export function isSharingViolation(error: unknown, isWindows: boolean): boolean {
  const { code, syscall } = error as NodeJS.ErrnoException
  if (isWindows) return code === 'EBUSY' || code === 'EPERM' || code === 'ENOTEMPTY'
  // Containers and WSL can mount a Windows volume.
  return code === 'EBUSY' || (code === 'EPERM' && syscall === 'rename')
}

/** The platform and the blocking time source for {@link retryWhileInUse}. */
export interface RetryHost {
  readonly isWindows: boolean
  nowMs(): number
  sleep(ms: number): void
}

export const systemRetryHost: RetryHost = {
  isWindows: IS_WINDOWS,
  nowMs: monotonicMs,
  sleep: (ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
}

/** Runs an operation, and retries it after sharing violations for up to {@link BLOCKING_TIMEOUT_MS}. */
export function retryWhileInUse<T>(operation: () => T, host: RetryHost = systemRetryHost): T {
  for (let startMs: number | undefined; ;) {
    try {
      return operation()
    } catch (error) {
      if (!isSharingViolation(error, host.isWindows)) throw error
      startMs ??= host.nowMs()
      const waitedMs = host.nowMs() - startMs
      if (waitedMs >= BLOCKING_TIMEOUT_MS) throw error
      host.sleep(backoffMs(waitedMs))
    }
  }
}

/** Like {@link retryWhileInUse}, without blocking and for up to {@link SHARING_TIMEOUT_MS}. */
export async function retryWhileInUseAsync<T>(operation: () => Promise<T>): Promise<T> {
  for (let startMs: number | undefined; ;) {
    try {
      return await operation()
    } catch (error) {
      if (!isSharingViolation(error, IS_WINDOWS)) throw error
      startMs ??= monotonicMs()
      const waitedMs = monotonicMs() - startMs
      if (waitedMs >= SHARING_TIMEOUT_MS) throw error
      await new Promise<void>((resolve) => setTimeout(resolve, backoffMs(waitedMs)))
    }
  }
}
