export type Reader = 'buyer' | 'plant' | 'operator' | 'visitor';

/** Each screen's page and English anchor in the manual, by the first segment of its path and optionally its last or its tab. */
export const TOPICS: Record<Reader, Record<string, string>> = {
  buyer: {
    account: 'buyers/guide#get-started',
    company: 'buyers/guide#get-started',
    team: 'buyers/guide#get-started',
    purchases: 'buyers/guide#buy-parts',
    'purchases/': 'buyers/guide#follow-and-change-orders',
    plants: 'buyers/guide#buy-parts',
    enquiries: 'buyers/guide#ask-plants-for-prices',
    times: 'buyers/guide#repeat-a-part',
    hourly: 'buyers/guide#rent-a-machine',
    sessions: 'buyers/guide#rent-a-machine',
    todo: 'buyers/guide#work-through-your-to-do-list',
    'delivery-notes': 'buyers/guide#work-through-your-to-do-list',
    receipts: 'buyers/guide#work-through-your-to-do-list',
    orders: 'buyers/guide#follow-and-change-orders',
    planning: 'plants/own-work-guide',
    billing: 'buyers/guide#pay',
  },
  plant: {
    account: 'plants/guide#people-and-notifications',
    company: 'plants/guide#people-and-notifications',
    team: 'plants/guide#people-and-notifications',
    plants: 'plants/guide#set-up-your-plant',
    'plants/prices': 'plants/guide#price-material-and-delivery',
    machines: 'plants/guide#add-machines',
    sessions: 'plants/guide#add-machines',
    calendar: 'plants/guide#lend-time',
    work: 'plants/guide#do-a-job',
    jobs: 'plants/guide#do-a-job',
    orders: 'plants/guide#do-a-job',
    'delivery-notes': 'plants/guide#send-and-receive',
    receipts: 'plants/guide#send-and-receive',
    enquiries: 'plants/guide#answer-an-enquiry',
    planning: 'plants/own-work-guide',
    'planning/import': 'plants/own-work-guide#import-an-export',
    reports: 'plants/guide#check-your-income',
    billing: 'plants/guide#check-your-income',
  },
  operator: {
    account: 'operators/guide#manage-accounts',
    company: 'operators/guide#manage-accounts',
    team: 'operators/guide#manage-accounts',
    todo: 'operators/guide#work-through-your-to-do-list',
    plan: 'operators/guide',
    plants: 'plants/guide#set-up-your-plant',
    orders: 'operators/guide#every-day',
    'delivery-notes': 'plants/guide#send-and-receive',
    receipts: 'plants/guide#send-and-receive',
    enquiries: 'plants/guide#answer-an-enquiry',
    sessions: 'buyers/guide#rent-a-machine',
    billing: 'operators/guide#close-the-month',
    'billing?tab=bank': 'operators/guide#enter-bank-and-tax-details',
    'billing?tab=disputes': 'how-it-works/money#disputes',
    insights: 'operators/guide#watch-the-plan',
    people: 'operators/guide#invite-members-and-buyers',
    'people?tab=companies': 'operators/guide#manage-accounts',
    settings: 'operators/guide#add-materials-and-machine-classes',
    'settings?tab=policy': 'operators/guide#set-the-commercial-terms',
    'settings?tab=holidays': 'operators/guide#enter-the-holidays',
    cluster: 'operators/guide#check-the-servers',
  },
  visitor: {
    apply: 'buyers/guide#get-started',
    forgot: 'operators/guide#manage-accounts',
    setup: 'operators/guide#first-steps',
  },
};

/** `address` is a screen's path, with or without its query. */
export function topicOf(reader: Reader, address: string): string | undefined {
  const [path = '', query] = address.split('?');
  const [, screen = '', ...rest] = path.split('/');
  const tab = new URLSearchParams(query).get('tab');

  const topics = new Map(Object.entries(TOPICS[reader]));
  return topics.get(`${screen}?tab=${tab}`) ?? topics.get(`${screen}/${rest.at(-1) ?? ''}`) ?? topics.get(screen);
}
