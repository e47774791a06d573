import { chapters } from '../index.ts'
import type { Chapter, Lab } from '../lab.ts'
import { pageCache } from './page-cache.ts'
import { throughput } from './throughput.ts'

const TERMINAL_LABS = [pageCache, throughput]

/** The whole course, with the steps of the terminal-only labs. */
export const course: readonly Chapter<Lab>[] = chapters.map(({ title, labs }) => ({
  title,
  labs: labs.map((lab) =>
    'steps' in lab ? lab : TERMINAL_LABS.find(({ name }) => name === lab.name)!,
  ),
}))
