import type * as Node from '../../process/heap.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('Saving the data before a reset')

export const serialize: typeof Node.serialize = missing
export const deserialize: typeof Node.deserialize = missing

/** Browsers do not report their limit, so this is a conservative budget. */
export const heapLimitBytes: typeof Node.heapLimitBytes = () => 512 * 2 ** 20
