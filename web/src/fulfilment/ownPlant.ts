import { createContext } from 'react';

/** The id of the plant that a page is about. Its jobs' lines do not repeat its name. */
export const OwnPlant = createContext<string | undefined>(undefined);
