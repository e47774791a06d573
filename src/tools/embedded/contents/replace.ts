// Replaces a broker's contents as one step. The previous contents are saved first, so that a failure can return to them.

import type { Image } from '../image/image.ts'
import { capture, unlessOffline } from './capture.ts'
import { type InstallMode, type InstallTarget, install } from './install.ts'
import { RestoreError } from './restore-error.ts'
import type { UndoStore } from './undo.ts'

const NO_SPACE_FOR_UNDO =
  'Cannot undo: the disk has too little space to save the current data, which would be lost. Free some space, or delete topics'

/** `impossible` if the disk had no space, or a partition in memory was offline; `unneeded` if nothing was lost. */
export type UndoState = 'kept' | 'unneeded' | 'impossible'

export interface Replacement {
  /** The verb for errors. An undo fails if it cannot save the current contents. */
  readonly operation: 'reset' | 'restore' | 'undo' | 'seed'
  readonly image: Image
  readonly mode: InstallMode
  /** Undefined if the previous contents are not saved. */
  readonly undo: UndoStore | undefined
  /** Tests whether a reset can recreate these contents. */
  isBaseline(current: Image): boolean
  beforeChange(): void
}

/** @throws RestoreError, unless the broker fails during the change */
export async function replace(target: InstallTarget, replacement: Replacement): Promise<UndoState> {
  const { operation, image, mode, undo } = replacement
  let state = undefined as UndoState | undefined
  try {
    await install(target, image, mode, async (bytes) => {
      state = await saveCurrent(target, replacement, bytes)
      replacement.beforeChange()
    })
  } catch (error) {
    if (state === undefined) throw unchangedError(operation, error)
    if (await rollBack(target, undo)) throw unchangedError(operation, error)
    throw error
  }
  if (state === 'unneeded') undo?.unstage()
  if (state === 'kept' || operation === 'undo') undo?.settle()
  return state!
}

export function unchangedError(operation: Replacement['operation'], cause: unknown): RestoreError {
  if (cause instanceof RestoreError) return cause
  const message = `Cannot ${operation}: ${(cause as Error).message.replace(/\.$/, '')}. The data is unchanged`
  return new RestoreError('CANNOT_RESTORE', message, { cause })
}

async function saveCurrent(
  { running, topics, hold }: InstallTarget,
  { operation, undo, isBaseline }: Replacement,
  reservedBytes: number,
): Promise<UndoState> {
  if (undo === undefined) return 'unneeded'
  // A test can reset a cluster that it has broken. Stored data is not deleted without its copy.
  const mayOmit = running.services.disk.isMemoryStore && operation !== 'undo'
  const current = await capture(running, topics(), hold).catch(mayOmit ? unlessOffline : undefined)
  if (current === undefined) {
    undo.settle()
    return 'impossible'
  }
  const isStaged = await undo.stage(current, reservedBytes)
  if (isBaseline(current)) return 'unneeded'
  if (isStaged) return 'kept'
  if (operation === 'undo') throw new RestoreError('TOO_MUCH_TO_KEEP', NO_SPACE_FOR_UNDO)
  // A full disk is a reason to reset. The older undo must not be mistaken for these contents.
  undo.settle()
  return 'impossible'
}

/** @returns whether the previous contents are back */
async function rollBack(target: InstallTarget, undo: UndoStore | undefined): Promise<boolean> {
  if (undo === undefined) return false
  try {
    if (target.isUsable()) return await restorePending(target, undo)
  } catch (error) {
    target.running.services.logger.error({ err: error }, 'Failed to roll back. Undo the reset')
  }
  // The next start of a stopped or failed broker finds a pending file.
  if (target.isUsable() || target.running.services.disk.isMemoryStore) undo.settle()
  return false
}

export async function restorePending(target: InstallTarget, undo: UndoStore): Promise<boolean> {
  const pending = await undo.pending()
  if (pending === undefined) return false
  await install(target, pending, 'replace')
  undo.unstage()
  return true
}

/** Returns to the contents before a replacement that an earlier run did not finish. @throws TypeError or KafkaError */
export async function rollBackInterrupted(target: InstallTarget, undo: UndoStore): Promise<void> {
  if (!(await restorePending(target, undo))) return
  target.running.services.logger.warn(
    { startup: true },
    'A reset, restore or undo was interrupted. The data is as it was before that command',
  )
}
