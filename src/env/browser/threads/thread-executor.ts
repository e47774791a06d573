import type * as Node from '../../threads/thread-executor.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('The thread pool')

export const ThreadExecutor: typeof Node.ThreadExecutor = missing
