import { inlineExecutor } from '../../threads/executor.ts'
import type * as Node from '../../threads/open-threads.ts'

export const openThreads: typeof Node.openThreads = () => inlineExecutor
