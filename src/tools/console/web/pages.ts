import type { ComponentType } from 'preact'
import type { Capability } from '../about.ts'
import { AclsPage } from './acls/page.tsx'
import { ClientsPage } from './clients/page.tsx'
import { ClusterPage } from './cluster/page.tsx'
import { DiagramPage } from './diagram/page.tsx'
import { FaultsPage } from './faults/page.tsx'
import { GroupsPage } from './groups/page.tsx'
import { InspectorPage } from './inspector/page.tsx'
import type { PageProps } from './location.ts'
import { LogFilesPage } from './log-files/page.tsx'
import { ReferencePage } from './reference/page.tsx'
import { SchemasPage } from './schemas/page.tsx'
import { TopicsPage } from './topics/page.tsx'
import { TransactionsPage } from './transactions/page.tsx'

export interface Page {
  /** First segment of the URL fragment. */
  readonly name: string
  readonly title: string
  readonly component: ComponentType<PageProps>
  /** Capability that the server must have for the page to be listed. */
  readonly needs?: Capability
}

/** The pages in navigation order, by the heading of their section. */
export const sections: Readonly<Record<string, readonly Page[]>> = {
  Traffic: [
    { name: 'clients', title: 'Clients', component: ClientsPage },
    { name: 'diagram', title: 'Diagram', component: DiagramPage },
    { name: 'inspector', title: 'Inspector', component: InspectorPage },
  ],
  Data: [
    { name: 'topics', title: 'Topics', component: TopicsPage },
    { name: 'schemas', title: 'Schemas', component: SchemasPage },
    { name: 'groups', title: 'Groups', component: GroupsPage },
    { name: 'transactions', title: 'Transactions', component: TransactionsPage },
  ],
  Brokers: [
    { name: 'cluster', title: 'Cluster', component: ClusterPage },
    { name: 'acls', title: 'ACLs', component: AclsPage },
    { name: 'log-files', title: 'Log files', component: LogFilesPage, needs: 'logFiles' },
  ],
  Tools: [
    { name: 'faults', title: 'Faults and time', component: FaultsPage, needs: 'controls' },
    { name: 'reference', title: 'Reference', component: ReferencePage },
  ],
}

/** All pages. The first is the default. */
export const pages: readonly Page[] = Object.values(sections).flat()
