<!-- Only the browser renders the sidebar. Rendering it into every page would take a fifth of the build's time. -->
<script setup>
import VPSidebarGroup from "vitepress/dist/client/theme-default/components/VPSidebarGroup.vue";

defineProps(["items"]);
</script>

<template>
  <ClientOnly><VPSidebarGroup :items="items" /></ClientOnly>
</template>
