import { Tabs } from '../components/tabs.tsx'
import type { PageProps } from '../location.ts'
import { linkTo, navigate } from '../location.ts'
import { BrokersView } from './brokers.tsx'
import { FaultsView } from './faults.tsx'
import { TestDataView } from './test-data.tsx'
import { TimeView } from './time.tsx'

const VIEWS = {
  faults: ['Faults', FaultsView],
  time: ['Time', TimeView],
  data: ['Data', TestDataView],
  brokers: ['Brokers', BrokersView],
} as const
type View = keyof typeof VIEWS
const NAMES = Object.keys(VIEWS) as View[]

/** Offers the test API's broker controls for manual use. */
export function FaultsPage({ place, about }: PageProps) {
  const selected = NAMES.find((name) => name === place.path[0]) ?? 'faults'
  const Shown = VIEWS[selected][1]
  return (
    <>
      <h1>Faults and time</h1>
      <Tabs
        label="Broker controls"
        tabs={NAMES.map((name) => [name, VIEWS[name][0]] as const)}
        selected={selected}
        onSelect={(next) => navigate(linkTo(['faults', next]), { replace: true })}
      >
        <Shown {...about} />
      </Tabs>
    </>
  )
}
